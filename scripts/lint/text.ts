/** A lint rule that refuses decisions by the wording of a message, which the compiler cannot check. */

/** The parts of a syntax tree's nodes that the rule reads. */
interface SyntaxNode {
  readonly type: string
  readonly name?: string
  readonly value?: unknown
  readonly operator?: string
  readonly object?: SyntaxNode
  readonly property?: SyntaxNode
  readonly callee?: SyntaxNode
  readonly arguments?: readonly SyntaxNode[]
  readonly expression?: SyntaxNode
  readonly left?: SyntaxNode
  readonly right?: SyntaxNode
}

interface Context {
  report(finding: { node: SyntaxNode; message: string }): void
}

/** The names of variables, fields and functions that hold or return a text for people. */
const TEXT_NAME = /^(message|reason|warning|problem|unserved|refusal|objection|details|title|why|messageOf|reasonOf)$/
/** Methods that search their receiver, and methods that search their argument. */
const SEARCHES_RECEIVER = /^(includes|startsWith|endsWith|indexOf|lastIndexOf|match|matchAll|search)$/
const SEARCHES_ARGUMENT = /^(test|exec)$/

const ADVICE = 'Decide by a typed value, such as `reasonCode`. Decode text from outside once, where it enters.'

function isText(node: SyntaxNode | undefined): boolean {
  switch (node?.type) {
    case 'Identifier':
      return TEXT_NAME.test(node.name ?? '')
    case 'MemberExpression':
      return isText(node.property) || (node.object?.name === 'event' && node.property?.name === 'text')
    // As in `messageOf(cause)` or `message.toLowerCase()`.
    case 'CallExpression':
      return isText(node.callee) || isText(node.callee?.object)
    case 'ChainExpression':
    case 'ParenthesizedExpression':
    case 'TSNonNullExpression':
      return isText(node.expression)
    case 'LogicalExpression':
      return isText(node.left)
    default:
      return false
  }
}

/** A literal of one word is the member of a union, such as `reason === 'holders'`. */
const isPhrase = (node: SyntaxNode | undefined): boolean => typeof node?.value === 'string' && /\w \w/.test(node.value)

const noMatching = {
  create: (context: Context) => ({
    CallExpression(node: SyntaxNode): void {
      const method = node.callee?.property?.name ?? ''
      const isMatch = SEARCHES_RECEIVER.test(method)
        ? isText(node.callee?.object)
        : SEARCHES_ARGUMENT.test(method) && isText(node.arguments?.[0])
      if (isMatch) context.report({ node, message: ADVICE })
    },
    BinaryExpression(node: SyntaxNode): void {
      const isEquality = node.operator === '===' || node.operator === '!=='
      if (isEquality && isText(node.left) && isPhrase(node.right)) context.report({ node, message: ADVICE })
    }
  })
}

export default { meta: { name: 'text' }, rules: { 'no-matching': noMatching } }
