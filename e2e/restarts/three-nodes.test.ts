import { testRestarts } from './run-cases'

testRestarts(3)
