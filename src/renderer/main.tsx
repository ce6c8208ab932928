import { listenToMenu } from './app/palette/native-menu'
import { openConnection } from './app/connection'
import { keepItemsInLab } from './app/connection/lab-items'
import { throttledConnection } from './app/connection/throttled'
import { mount } from './app/mount'
import { connect } from './state/queries/session'
import { openSystemFile } from './app/files/open-file'
import { openSystemLink } from './app/open-link'
import { IS_VIEWER } from './state/window/viewer'
import { IS_IN_TAB } from './ui/runtime'

function start(): void {
  const connection = openConnection()
  connect(throttledConnection(connection))
  mount()
  listenToMenu()
  connection.onFile?.((opened) => void ('link' in opened ? openSystemLink(opened.link) : openSystemFile(opened)))
}

// Only the address of a served lab changes from run to run. The other windows keep their items in localStorage.
if (IS_IN_TAB || IS_VIEWER || window.torusLab !== undefined) start()
else void keepItemsInLab().then(start)
