/** `check`: one scenario file, as a grader wants it. */
import { run as play, USAGE as OF_MANY } from './scenario'

export const USAGE = OF_MANY.replace('scenario [options] FILE...', 'check [options] FILE')

/** Plays one file and returns the exit code. Throws OptionError. */
export const run = (args: string[]): Promise<number> => play(args, 1)
