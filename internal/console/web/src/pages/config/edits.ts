import { useMemo, useRef } from 'react';
import type { Schemas } from '../../api/client';
import { versionOf, type ConfigKey, type Version } from '../../api/configs';
import { useCaller } from '../../api/session';
import { editKind, storedEdits } from '../../app/unsaved';
import { createStore } from '../../store';

export const attributeLabels = {
  type: 'Type',
  appName: 'Application',
  description: 'Description',
  tags: 'Tags',
  use: 'Use',
  effect: 'Effect',
  schema: 'Schema',
} as const;

export type Attribute = keyof typeof attributeLabels;
export type Attributes = Partial<Record<Attribute, string>>;

/** Changes that are not published. */
export interface Edit {
  /** The revision on which they were made; 0 for none. */
  base: number;
  /** For a gray content, the formal revision of that time. */
  formal?: number;
  /** The user's draft that they correct. */
  draft?: number;
  content: string;
  /** Only those that were edited. */
  attributes: Attributes;
  /** That of the gray draft which they come from. */
  audience?: Schemas['ConfigGray'];
}

/** The base of a text from a stale draft. No content has it, so publishing the text is always a conflict. */
export const staleBase = -1;

/** A change that an edit lacks. */
export interface Conflict {
  /** The revision of the edit that is outdated, and its value. */
  field: 'base' | 'formal';
  base: number;
  /** Absent after a deletion. */
  theirs?: Version;
}

/** A gray text also rests on the formal one, since its promotion would undo a change of that. */
export function conflictOf(
  mine: Edit,
  summary: Schemas['ConfigSummary'] | undefined,
  gray: string,
): Conflict | undefined {
  const theirs = versionOf(summary, gray);
  if ((theirs?.revision ?? 0) !== mine.base) return { field: 'base', base: mine.base, theirs };
  if (mine.formal === undefined || (summary?.formal?.revision ?? 0) === mine.formal) return undefined;
  return { field: 'formal', base: mine.formal, theirs: summary?.formal };
}

/** An edit on its way into the editor of the page with that link. */
export const handedOver = createStore<{ link: string; edit: Edit } | undefined>(undefined);

/** The attributes that differ from those of a version. */
export const changedAttributes = (attributes: Attributes, version?: Version) =>
  (Object.entries(attributes) as [Attribute, string][]).filter(([name, value]) => value !== (version?.[name] ?? ''));

export interface Edits {
  editing?: Edit;
  /** What the user gave up for the published content, and may still want; the newest first. */
  aside?: Edit[];
}

/** The contents that the caller has edited in this tab and not published. */
export function useUnpublished() {
  const { user = null } = useCaller();
  const edits = storedEdits()
    .filter((name) => sessionStorage.getItem(name)?.includes('"editing":{'))
    .map((name) => JSON.parse(name) as [string, string | null, string, string, string, string]);
  return edits
    .filter(([, owner]) => owner === user)
    .map(([, , namespace, group, dataId, gray]) => ({ namespace, group, dataId, gray }));
}

const updates = createStore(0);

/**
 * The edits of one content. They are kept in the tab's session storage, so they outlast a reload and an expired
 * login; stored is false while the storage is full.
 */
export function useEdits({ namespace, group, dataId }: ConfigKey, gray: string) {
  const name = JSON.stringify([editKind, useCaller().user, namespace, group, dataId, gray]);
  const unstored = useRef<Edits>(undefined);
  const read = () => unstored.current ?? (JSON.parse(sessionStorage.getItem(name) ?? '{}') as Edits);
  const count = updates.use();
  // eslint-disable-next-line react-hooks/exhaustive-deps -- count stands for the storage
  const edits = useMemo(read, [name, count]);
  /** change gets the present edits, since a slow publish may end after more typing, or on another page. */
  const update = (change: (now: Edits) => Edits) => {
    const now = read();
    const next = { ...now, ...change(now) };
    sessionStorage.removeItem(name);
    try {
      if (next.editing || next.aside?.length) sessionStorage.setItem(name, JSON.stringify(next));
      unstored.current = undefined;
    } catch {
      unstored.current = next;
    }
    updates.set(updates.get() + 1);
  };
  return { ...edits, stored: !unstored.current, update };
}
