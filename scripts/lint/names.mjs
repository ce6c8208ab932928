/** A lint rule that refuses nonstandard words in file names and declared names, and suggests the field's term. */
import { basename } from 'node:path'

/** Each entry lists a word's forms, or a phrase joined by hyphens, and its replacement. */
const REPLACEMENTS = [
  ['abroad', 'remote'],
  ['afflicted', 'faulty'],
  ['aside', 'parked (a ring) or quarantined (a folder)'],
  ['ask asks asked asking asker', 'call, request or query'],
  ['chronicle chronicles', 'history or timeline model'],
  ['coming', 'starting, incoming or next'],
  ['door doors', 'API or connection'],
  ['everybody nobody somebody whoever', 'the name of the actor: caller, peer, user, all, none'],
  ['flaw flaws flawed', 'violation, issue or error'],
  ['founding', 'bootstrap'],
  ['freeze frozen', 'hang (a node) or pause (a process, a deadline)'],
  ['gift gifts', 'import or hand-off'],
  ['hear hears heard hearing', 'on…, handle or received'],
  ['kept', 'saved, retained or persistent'],
  ['lives', 'incarnations'],
  ['look looks looked looking', 'check or poll; style for appearance'],
  ['mend mends mended', 'repair'],
  ['news', 'change, event or notice'],
  ['own-node own-nodes', 'custom node'],
  ['party parties', 'incarnation'],
  ['patience', 'timeout'],
  ['places', 'virtual nodes or positions'],
  ['plain-node plain-peer plain-peers stranger strangers', 'foreign node'],
  ['pulse pulses', 'traffic event or heartbeat'],
  ['rehearse', 'warm up'],
  ['retirement', 'decommission'],
  ['reunion', 'ring merge'],
  ['room rooms', 'module, capacity or space'],
  ['say says said', 'print, log or message'],
  ['seat seats', 'context or credentials'],
  ['sentence sentences', 'message or summary'],
  ['shelf shelves', 'the name of the store or slot'],
  ['stake', 'at risk'],
  ['stir stirs stirred', 'wake or keep awake'],
  ['story stories', 'scenario, narrative or trace'],
  ['stray strays', 'orphan'],
  ['stretch stretches', 'span'],
  ['tape tapes', 'timeline or recording'],
  ['tell tells told teller', 'emit, send, print or report'],
  ['tray', 'held messages'],
  ['trouble troubles troubled', 'error'],
  ['way ways', 'link, path, route or direction'],
  ['weather', 'network conditions'],
  ['wish wishes', 'request']
]
/** Standard phrases that contain one of those words. */
const STANDARD = /-(look(ed|ing)?-up|one-way|two-way)(?=-)/g
/** Serialized field names of released formats. They may be declared as fields and destructured, and used for nothing else. */
const RELEASED_FIELDS = new Set(
  `aside ask asked asks copyNews droppedPulses flaws freeze frozen isKept kept keyStretch places raftAsk says sentence stake
  strangers stretches troubles wish`.split(/\s+/)
)

const BANNED = REPLACEMENTS.flatMap(([forms, use]) => forms.split(' ').map((form) => ({ form, use })))

/** What is wrong with a name in camel, snake or kebab case; null when nothing is. */
function objection(name) {
  const words = name.split(/[^A-Za-z]+|(?<=[a-z])(?=[A-Z])/)
  const text = `-${words.join('-').toLowerCase()}-`.replaceAll(STANDARD, '')
  const found = BANNED.find(({ form }) => text.includes(`-${form}-`))
  return found === undefined ? null : `"${found.form}" in ${name} is not the standard term: use ${found.use}.`
}

function isDestructuredField({ name, parent }) {
  const property = parent.type === 'AssignmentPattern' ? parent.parent : parent
  return property.type === 'Property' && property.shorthand && RELEASED_FIELDS.has(name)
}

const standardTerms = {
  create(context) {
    const check = (node, name = node.name) => {
      const message = typeof name === 'string' ? objection(name) : null
      if (message !== null) context.report({ node, message })
    }
    const checkMember = ({ key, computed }) => {
      if (!computed) check(key)
    }
    return {
      Program(program) {
        check(program, basename(context.filename))
        const variables = context.sourceCode.scopeManager.scopes.flatMap((scope) => scope.variables)
        const declared = variables.flatMap(({ defs }) => defs.filter(({ type }) => type !== 'ImportBinding'))
        for (const name of new Set(declared.map((definition) => definition.name)))
          if (!isDestructuredField(name)) check(name)
      },
      MethodDefinition: checkMember,
      PropertyDefinition: checkMember,
      TSAbstractMethodDefinition: checkMember,
      TSMethodSignature: checkMember,
      TSPropertySignature(member) {
        if (!RELEASED_FIELDS.has(member.key.name)) checkMember(member)
      }
    }
  }
}

export default { meta: { name: 'names' }, rules: { 'standard-terms': standardTerms } }
