/** A virtualized table with sortable headers, one active row and keyboard navigation. */
import { useVirtualizer } from '@tanstack/react-virtual'
import { ArrowDown, ArrowUp } from 'lucide-react'
import {
  useEffect,
  useId,
  useRef,
  useState,
  type RefObject,
  type CSSProperties,
  type DOMAttributes,
  type KeyboardEvent,
  type MouseEvent,
  type ReactNode
} from 'react'
import { fitColumns } from './fit-columns'
import { isTouchScreen, useLayout } from './layout'

export interface Column<R> {
  id: string
  head: string
  /** A CSS grid track: "64px", "minmax(80px, 1fr)". */
  track: string
  cell: (row: R) => ReactNode
  numeric?: boolean
  sortable?: boolean
}

export interface Sorting {
  column: string
  descending: boolean
}

interface Props<R> {
  label: string
  columns: readonly Column<R>[]
  count: number
  /** The row at an index, or null while it is loading. */
  rowAt: (index: number) => R | null
  keyOf: (row: R) => string
  selected: string | null
  /** Rows to highlight in addition to the selected one. */
  isMarked?: (row: R) => boolean
  /** The index of the row to scroll into view. */
  reveal?: number
  onSelect: (row: R, keys?: MouseEvent) => void
  onRange?: (from: number, to: number) => void
  sorting?: Sorting
  onSort?: (column: string) => void
  onMenu?: (row: R, at: { x: number; y: number }) => void
  empty: ReactNode
}

const HEAD = 24
const ROW = isTouchScreen() ? 32 : 24

export function DataTable<R>(props: Props<R>) {
  const { label, count, rowAt, keyOf, selected, onSelect, onRange, sorting, onSort, onMenu, empty } = props
  const box = useRef<HTMLDivElement>(null)
  const base = useId()
  // oxlint-disable-next-line react/incompatible-library -- its functions change with the scroll, and nothing here is memoized on them
  const virtual = useVirtualizer({
    count,
    getScrollElement: () => box.current,
    estimateSize: () => ROW,
    overscan: 8,
    // The sticky header is inside the scrolled element.
    scrollMargin: HEAD,
    scrollPaddingStart: HEAD
  })
  const width = useWidth(box)
  const columns = useLayout() === 'desktop' || width === 0 ? props.columns : fitColumns(props.columns, width)
  const items = virtual.getVirtualItems()
  const first = items[0]?.index ?? 0
  const last = items.at(-1)?.index ?? 0
  useEffect(() => onRange?.(first, last), [first, last, onRange])
  const { reveal = -1, isMarked } = props
  useEffect(() => {
    if (reveal >= 0) virtual.scrollToIndex(reveal)
    // oxlint-disable-next-line react/exhaustive-deps -- a new row comes into sight, not whatever else was drawn anew
  }, [reveal])
  const template = columns.map((column) => column.track).join(' ')
  const shown = items.map((item) => ({ item, row: rowAt(item.index) }))
  const active = shown.find(({ row }) => row !== null && keyOf(row) === selected)?.item.index ?? -1
  const keyboard = useRowKeys(props, active === -1 ? first - 1 : active, (index) => virtual.scrollToIndex(index))
  return (
    <div
      ref={box}
      className="data-table scroll"
      role="grid"
      aria-label={label}
      aria-rowcount={count + 1}
      aria-colcount={columns.length}
      aria-activedescendant={active === -1 ? undefined : `${base}-${active}`}
      tabIndex={0}
      {...keyboard}
    >
      <div className="data-heads" role="row" aria-rowindex={1} style={{ gridTemplateColumns: template }}>
        {columns.map((column) => (
          <Head key={column.id} column={column} sorting={sorting} onSort={onSort} />
        ))}
      </div>
      {count === 0 ? <EmptyRow>{empty}</EmptyRow> : null}
      <div className="data-rows" role="rowgroup" style={{ height: virtual.getTotalSize() }} hidden={count === 0}>
        {shown.map(({ item, row }) => (
          <Row
            key={item.index}
            id={`${base}-${item.index}`}
            index={item.index}
            row={row}
            columns={columns}
            active={item.index === active || (row !== null && isMarked?.(row) === true)}
            box={{ gridTemplateColumns: template, height: ROW, transform: `translateY(${item.start - HEAD}px)` }}
            onSelect={onSelect}
            onMenu={onMenu}
          />
        ))}
      </div>
    </div>
  )
}

/** The handlers that move the selection from the row at `from`. A row that is still loading is selected when it arrives. */
function useRowKeys<R>(
  { count, rowAt, onSelect }: Props<R>,
  from: number,
  scrollTo: (index: number) => void
): DOMAttributes<HTMLElement> {
  const pending = useRef<number | null>(null)
  const selectPending = (): void => {
    const row = pending.current === null ? null : rowAt(pending.current)
    if (row === null) return
    pending.current = null
    onSelect(row)
  }
  useEffect(selectPending)
  const onKeyDown = (event: KeyboardEvent): void => {
    const next = STEPS[event.key]?.(pending.current ?? from, count)
    if (next === undefined || count === 0) return
    event.preventDefault()
    pending.current = Math.min(count - 1, Math.max(0, next))
    scrollTo(pending.current)
    selectPending()
  }
  const cancel = (): void => void (pending.current = null)
  return { onKeyDown, onPointerDown: cancel, onBlur: cancel }
}

function useWidth(box: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0)
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry?.contentRect.width ?? 0))
    if (box.current !== null) observer.observe(box.current)
    return () => observer.disconnect()
  }, [box])
  return width
}

function Row<R>(props: {
  id: string
  index: number
  row: R | null
  columns: readonly Column<R>[]
  active: boolean
  box: CSSProperties
  onSelect: Props<R>['onSelect']
  onMenu: Props<R>['onMenu']
}) {
  const { id, index, row, columns, active, box, onSelect, onMenu } = props
  const onContextMenu = (event: MouseEvent) => {
    if (row === null || onMenu === undefined) return
    event.preventDefault()
    onMenu(row, { x: event.clientX, y: event.clientY })
  }
  return (
    <div
      id={id}
      role="row"
      aria-rowindex={index + 2}
      aria-selected={active}
      className="data-row"
      style={box}
      onClick={row === null ? undefined : (event) => onSelect(row, event)}
      onContextMenu={onContextMenu}
    >
      {columns.map((column) => (
        <div key={column.id} role="gridcell" className={column.numeric === true ? 'num cut' : 'cut'}>
          {row === null ? null : column.cell(row)}
        </div>
      ))}
    </div>
  )
}

/** The placeholder of an empty table. It is a row because an ARIA grid may contain only rows. */
const EmptyRow = ({ children }: { children: ReactNode }) => (
  <div role="row" className="data-empty">
    <div role="gridcell">{children}</div>
  </div>
)

function Head<R>({
  column,
  sorting,
  onSort
}: {
  column: Column<R>
  sorting?: Sorting | undefined
  onSort?: ((column: string) => void) | undefined
}) {
  const sorted = sorting?.column === column.id
  const aria = sorted ? (sorting?.descending === true ? 'descending' : 'ascending') : undefined
  const Icon = sorting?.descending === true ? ArrowDown : ArrowUp
  return (
    <div role="columnheader" className={column.numeric === true ? 'num' : ''} aria-sort={aria}>
      {column.sortable === true && onSort !== undefined ? (
        <button type="button" onClick={() => onSort(column.id)}>
          {column.head}
          {sorted ? <Icon size={11} strokeWidth={2} aria-hidden="true" /> : null}
        </button>
      ) : (
        column.head
      )}
    </div>
  )
}

const STEPS: Record<string, ((at: number, count: number) => number) | undefined> = {
  ArrowDown: (at) => at + 1,
  ArrowUp: (at) => at - 1,
  PageDown: (at) => at + 10,
  PageUp: (at) => at - 10,
  Home: () => 0,
  End: (_, count) => count - 1
}
