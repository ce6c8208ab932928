// Exits with 0 if the node at the given address (default: this container's hostname, port 8440) is on its ring, else with 1.
import { hostname } from 'node:os'
import { credentials, loadPackageDefinition } from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { protoPath } from 'grpc-health-check'

const [address = `${hostname()}:8440`] = process.argv.slice(2)
const { Health } = loadPackageDefinition(loadSync(protoPath, { enums: String, defaults: true })).grpc.health.v1
const client = new Health(address, credentials.createInsecure())
client.check({ service: 'ready' }, { deadline: Date.now() + 5000 }, (error, reply) => {
  const state = error === null ? reply.status : error.message
  console.log(`${address}: ${state}`)
  process.exit(state === 'SERVING' ? 0 : 1)
})
