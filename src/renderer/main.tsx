import { listenToMenu } from './commands/native-menu'
import { openConnection } from './connection'
import { throttledConnection } from './connection/throttled'
import { mount } from './mount'
import { connect } from './state/session'
import { openSystemFile } from './actions/file'
import { openSystemLink } from './state/links'

const connection = openConnection()
connect(throttledConnection(connection))
mount()
listenToMenu()
connection.onFile?.((opened) => void ('link' in opened ? openSystemLink(opened.link) : openSystemFile(opened)))
