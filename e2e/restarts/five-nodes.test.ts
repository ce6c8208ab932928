import { testEveryRestart } from './every-restart'

testEveryRestart(5)
