import { listenToMenu } from './app/palette/native-menu'
import { openConnection } from './app/connection'
import { throttledConnection } from './app/connection/throttled'
import { mount } from './app/mount'
import { connect } from './state/session'
import { openSystemFile } from './actions/file'
import { openSystemLink } from './app/open-link'
import { followPresenter } from './features/share/follow'
import { isWanted } from './features/walkthrough/auto-start'
import { IS_VIEWER } from './state/viewer'

const connection = openConnection()
connect(throttledConnection(connection))
mount()
listenToMenu()
if (IS_VIEWER) followPresenter(isWanted)
connection.onFile?.((opened) => void ('link' in opened ? openSystemLink(opened.link) : openSystemFile(opened)))
