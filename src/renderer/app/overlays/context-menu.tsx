import * as Ariakit from '@ariakit/react'
import { Copy, Crosshair, Plus, Search } from 'lucide-react'
import { useEffect } from 'react'
import { exactLabel, type Id, idLabel, isDecimal, keyLabel, nodeLabel } from '../../../shared/ring/ids'
import { LIVE_STATES, type ForeignNodeView } from '../../../shared/model/types'
import { keyText } from '../../../shared/ring/key-text'
import { copyText } from '../../ui/clipboard'
import { MenuItem, MenuLine, MenuTitle } from '../../ui/menu'
import { actionsOf } from '../../features/inspector/node-actions'
import { isShortcutTarget, meets } from '../../actions/commands/command'
import { ownerOfKey } from '../../state/model/ownership'
import { sendRequest } from '../../state/queries/session'
import { addNode, failureMessage, isFolderAwaited } from '../../actions/lab'
import { useLab, useReadOnlyReason, useWindow } from '../../state/window/lab'
import { beginRequest, beginRequestFrom } from '../../actions/request'
import { showRequest } from '../../actions/route-drawing'
import { closeContextMenu, openAddAt, selectNode, toast } from '../../actions/window'
import type { MenuTarget } from '../../state/window/window-state'

/** The context menu of a node, an empty ring position or a key, shown where the user opened it. */
export function ContextMenu() {
  const menu = useWindow((state) => state.contextMenu)
  const store = Ariakit.useMenuStore({
    open: menu !== null,
    setOpen: (open) => !open && closeContextMenu(),
    placement: 'bottom-start'
  })
  // No button opens this menu, so set the initial focus here.
  useEffect(() => {
    if (menu === null) return
    store.setInitialFocus('container')
    store.setAutoFocusOnShow(true)
  }, [store, menu])
  if (menu === null) return null
  return (
    <section aria-label="Context menu">
      <Ariakit.Menu
        store={store}
        fixed
        autoFocusOnShow
        unmountOnHide
        className="menu"
        aria-label={labelOf(menu.target)}
        getAnchorRect={() => ({ x: menu.x, y: menu.y, width: 0, height: 0 })}
        gutter={2}
      >
        <Items target={menu.target} />
      </Ariakit.Menu>
    </section>
  )
}

function labelOf(target: MenuTarget): string {
  if (target.kind === 'key') return `Key ${keyText(target.key)}`
  return target.kind === 'node' ? `Node ${nodeLabel(target.id)}` : `Position ${idLabel(target.id)}`
}

function Items({ target }: { target: MenuTarget }) {
  switch (target.kind) {
    case 'node':
      return <NodeItems id={target.id} />
    case 'arc':
      return <ArcItems id={target.id} />
    case 'key':
      return <KeyItems name={target.key} />
  }
}

function NodeItems({ id }: { id: Id }) {
  const node = useLab((lab) => lab.byId.get(id))
  const readOnly = useReadOnlyReason()
  const hasShortcuts = useWindow((state) => isShortcutTarget(state, id))
  const isAwaited = useLab((lab) => isFolderAwaited(lab, id))
  const foreignNode = useLab((lab) => lab.health.strangers?.find((one) => one.id === id))
  if (node === undefined && foreignNode !== undefined) return <ForeignNodeItems foreignNode={foreignNode} />
  if (node === undefined) return <MenuTitle>This node is no longer on the list.</MenuTitle>
  const live = LIVE_STATES.includes(node.state)
  return (
    <>
      <MenuTitle>{`${nodeLabel(id)} · ${node.address}`}</MenuTitle>
      {actionsOf(node, isAwaited).map((action) => {
        const fits = meets(node, action.need)
        return (
          <MenuItem
            key={action.verb}
            icon={action.icon}
            shortcut={hasShortcuts && action.key !== '' ? action.key : undefined}
            disabled={readOnly !== null || !fits}
            reason={readOnly ?? action.why}
            danger={action.verb === 'Crash'}
            onRun={() => void action.act(id)}
          >
            {action.verb}
          </MenuItem>
        )
      })}
      <MenuLine />
      <MenuItem icon={<Crosshair size={14} />} onRun={() => selectNode(id)}>
        Inspect
      </MenuItem>
      <MenuItem icon={<Search size={14} />} disabled={readOnly !== null || !live} onRun={() => beginRequestFrom(id)}>
        Send a request from here
      </MenuItem>
      <MenuItem icon={<Copy size={14} />} onRun={() => void copyText(exactLabel(id))}>
        Copy id
      </MenuItem>
      <MenuItem icon={<Copy size={14} />} onRun={() => void copyText(node.address)}>
        Copy address
      </MenuItem>
    </>
  )
}

/** The lab cannot control a foreign node. */
const ForeignNodeItems = ({ foreignNode: { id, address } }: { foreignNode: ForeignNodeView }) => (
  <>
    <MenuTitle>{`${nodeLabel(id)} · ${address}`}</MenuTitle>
    <MenuItem icon={<Crosshair size={14} />} onRun={() => selectNode(id)}>
      Inspect
    </MenuItem>
    <MenuItem icon={<Copy size={14} />} onRun={() => void copyText(exactLabel(id))}>
      Copy id
    </MenuItem>
    <MenuItem icon={<Copy size={14} />} onRun={() => void copyText(address)}>
      Copy address
    </MenuItem>
  </>
)

function ArcItems({ id }: { id: Id }) {
  const readOnly = useReadOnlyReason()
  const owner = useLab((lab) => ownerOfKey(lab, id))
  const lookUp = async () => {
    const answer = await sendRequest('key.lookup', { id })
    if (answer.ok) showRequest(answer.value)
    else toast('bad', failureMessage(answer.error))
  }
  return (
    <>
      <MenuTitle>
        {owner === null
          ? `Id ${idLabel(id)}${isDecimal(id) ? '' : '…'}`
          : `Id ${idLabel(id)}${isDecimal(id) ? '' : '…'}, owned by ${nodeLabel(owner)}`}
      </MenuTitle>
      <MenuItem
        icon={<Plus size={14} />}
        disabled={readOnly !== null}
        reason={readOnly}
        onRun={() => void addNode({ id })}
      >
        Add a node here
      </MenuItem>
      <MenuItem icon={<Plus size={14} />} disabled={readOnly !== null} reason={readOnly} onRun={() => openAddAt(id)}>
        Add at a chosen id…
      </MenuItem>
      <MenuItem icon={<Search size={14} />} disabled={readOnly !== null} reason={readOnly} onRun={() => void lookUp()}>
        Look up this id
      </MenuItem>
      {owner === null ? null : (
        <MenuItem icon={<Crosshair size={14} />} onRun={() => selectNode(owner)}>
          Inspect the owner
        </MenuItem>
      )}
      <MenuItem icon={<Copy size={14} />} onRun={() => void copyText(exactLabel(id, keyLabel))}>
        Copy id
      </MenuItem>
    </>
  )
}

function KeyItems({ name }: { name: string }) {
  const readOnly = useReadOnlyReason()
  const off = readOnly !== null
  return (
    <>
      <MenuTitle>{keyText(name)}</MenuTitle>
      <MenuItem disabled={off} onRun={() => beginRequest('get', name)}>
        Get…
      </MenuItem>
      <MenuItem disabled={off} onRun={() => beginRequest('put', name)}>
        Put…
      </MenuItem>
      <MenuItem disabled={off} danger onRun={() => beginRequest('delete', name)}>
        Delete…
      </MenuItem>
      <MenuLine />
      <MenuItem icon={<Copy size={14} />} onRun={() => void copyText(name)}>
        Copy key
      </MenuItem>
    </>
  )
}
