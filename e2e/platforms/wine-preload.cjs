// Wine 8 fails to connect a socket that has keep-alive set, as the sockets of fetch() have. Windows does not need this.
require('node:net').Socket.prototype.setKeepAlive = function () {
  return this
}
