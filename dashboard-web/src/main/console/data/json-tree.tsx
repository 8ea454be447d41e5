/** JSON as a tree. A node's children are found and rendered only once it is open. */
import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { Icon } from '../ui/icons';
import { t } from '../words/words';
import type { Bytes } from './bytes';
import { childrenOf, isContainer, previewJson, rootOf, type JsonNode } from './json';
import { Stepwise } from './pages';

/** The root's children start open if there are no more than these. */
const FEW_CHILDREN = 10;

type Actions = (node: JsonNode) => ComponentChildren;

export function JsonTree({ text, actions }: { text: Bytes; actions?: Actions }): JSX.Element {
  const root = useMemo(() => rootOf(text), [text]);
  return <ul class="tree json-tree" aria-label="JSON"><Branch node={root} startsOpen actions={actions} /></ul>;
}

function Branch({ node, startsOpen, actions }: { node: JsonNode; startsOpen: boolean; actions?: Actions }): JSX.Element {
  const children = useMemo(() => childrenOf(node), [node]);
  const [isOpen, setOpen] = useState(startsOpen);
  const name = <code class="json-name">{previewJson(node.name.replace(/^"|"$/g, ''))}</code>;
  const opensChildren = node.path === '$' && children.length <= FEW_CHILDREN;
  return (
    <li>
      <div class="json-line">
        {children.length > 0 ? (
          <button type="button" class="fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            <Icon name="right" size={14} />{name}
            <small>{node.text.startsWith('[') ? t('json.items', { count: children.length }) : t('json.members', { count: children.length })}</small>
          </button>
        ) : <span class="leaf">{name} <code class={node.text.startsWith('"') || isContainer(node.text) ? undefined : 'json-literal'}>{previewJson(node.text)}</code></span>}
        {actions?.(node)}
      </div>
      {isOpen && children.length > 0 && (
        <ul><Stepwise items={children}>{(child) => <Branch key={child.name} node={child} startsOpen={opensChildren} actions={actions} />}</Stepwise></ul>
      )}
    </li>
  );
}
