import { widens } from '../../plan/steps';
import { attributeLabels, changedAttributes, staleBase, type Attribute, type Edit } from '../config/edits';
import { isEncrypted } from '../config/words';
import type { Review } from './review';

/** The edit that the caller's own draft of one text was made from. Other drafts have none. */
export function editOf({ id, own, stale, changes, steps, texts }: Review): Edit | undefined {
  const { action, dataId, gray, base } = changes[0]!;
  const step = steps[0]!;
  if (!own || changes.length > 1 || action !== 'publish') return undefined;
  if (isEncrypted(dataId) || widens(step)) return undefined;
  const { newText = '', newAttributes, old } = texts[0]!;
  const names = gray ? [] : (Object.keys(attributeLabels) as Attribute[]);
  const attributes = Object.fromEntries(names.map((name) => [name, newAttributes?.[name] ?? '']));
  return {
    base: stale ? (base ?? staleBase) : (step.replaces?.revision ?? 0),
    ...(stale && gray && { base: base ?? 0, formal: staleBase }),
    draft: id,
    content: newText,
    attributes: Object.fromEntries(changedAttributes(attributes, old)),
    audience: gray,
  };
}
