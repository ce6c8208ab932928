import type { PredicateView } from '../../../shared/model/types'
import { HealthGlyph } from './health-glyph'

const SHAPES = { holds: 'ideal', healing: 'healing', broken: 'lost' } as const

/** The glyph for a predicate's level. It reuses the health dot's shapes: check, half disc, diamond. */
export const LevelGlyph = ({ level }: { level: PredicateView['level'] }) => <HealthGlyph level={SHAPES[level]} />
