import { Component, type ReactNode } from 'react'
import { messageOf } from '../../../shared/util/errors'

interface Props {
  name: string
  /** Closes what failed, where showing it again would only fail again. */
  onRetry?: () => void
  children: ReactNode
}

/** An error boundary, so that a bug in one panel does not break the window. It shows the error and a retry button. */
export class ErrorBoundary extends Component<Props, { problem: string | null }> {
  override state = { problem: null }

  static getDerivedStateFromError(cause: unknown): { problem: string } {
    return { problem: messageOf(cause) }
  }

  private readonly retry = (): void => {
    this.props.onRetry?.()
    this.setState({ problem: null })
  }

  override render(): ReactNode {
    if (this.state.problem === null) return this.props.children
    return (
      <div className="panel-empty" role="alert">
        <p>{`${this.props.name} cannot be shown: ${String(this.state.problem)}`}</p>
        <button type="button" className="button" onClick={this.retry}>
          Try again
        </button>
      </div>
    )
  }
}
