import { testRestarts } from './run-cases'

testRestarts(5)
