import { Anchor } from '@mantine/core';
import { useEffect, useEffectEvent, useLayoutEffect, useRef, type RefObject } from 'react';
import { Link } from 'wouter';
import { matches } from '../../api/session';
import { draftLink, useParam } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { openDialog } from '../../change/ChangeDialog';
import { DataTable, type Column } from '../../ui/DataTable';
import { useSearchText } from '../../ui/filters';
import { Panel } from '../../ui/layout';
import { Ago, Captioned, UserText } from '../../ui/text';
import { authorOf } from '../config/words';
import type { Draft } from './review';
import { DraftStatus, ReviewDialog } from './ReviewDialog';
import { WaitingHere } from './Waiting';
import { summaryOf, t } from './words';

export { Decided } from './Decided';
export { WaitingEverywhere } from './Waiting';

const columns: Column<Draft>[] = [
  {
    title: 'Draft',
    width: 110,
    cell: (draft) => (
      <Anchor component={Link} href={draftLink(draft)} fw={500}>
        {t('Draft {id}', { id: draft.id })}
      </Anchor>
    ),
  },
  {
    title: 'Change',
    brief: true,
    cell: (draft) => <Captioned text={summaryOf(draft)} caption={draft.changes[0]!.group} />,
  },
  { title: 'Reason', cell: ({ reason }) => <UserText text={reason} max={200} /> },
  { title: 'User', brief: true, cell: (draft) => <UserText text={authorOf(draft)} /> },
  { title: 'Time', brief: true, width: 90, cell: ({ time }) => <Ago time={time} /> },
  { title: 'Status', brief: true, width: 90, cell: (draft) => <DraftStatus {...draft} /> },
  {
    title: 'Actions',
    width: 100,
    cell: ({ id }) => (
      <ChangeButton label={t('Review')}>
        <ReviewDialog id={id} />
      </ChangeButton>
    ),
  },
];

/**
 * The review that the URL names. The URL forgets it when it closes, so that the same link opens it again,
 * but not when the whole page gives way to the login.
 */
function LinkedReview({ id, pageShown }: { id: string; pageShown: RefObject<boolean> }) {
  const [, setLinked] = useParam('draft');
  const forget = useEffectEvent(() => {
    if (pageShown.current && new URLSearchParams(location.search).get('draft') === id) setLinked('');
  });
  useEffect(() => () => forget(), []);
  return <ReviewDialog id={Number(id)} />;
}

function DraftTable({ drafts }: { drafts: Draft[] }) {
  return (
    <Panel title={t('Drafts that wait for an approval')}>
      <DataTable rows={drafts} columns={columns} rowKey={({ id }) => String(id)} empty="Nothing matches." />
    </Panel>
  );
}

/** One line, and on demand the drafts of the namespace whose data ID or group the filters find. */
function Folded({ drafts }: { drafts: Draft[] }) {
  const [namespace] = useParam('namespace');
  const [open] = useParam('drafts');
  const [inGroup] = useParam('inGroup');
  const search = useSearchText('q').toLowerCase();
  const pattern = search.includes('*') ? search : `*${search}*`;
  const isFound = (name: string) => matches(pattern, name.toLowerCase());
  const here = drafts.filter((draft) => draft.namespace === namespace);
  const isWanted = ({ dataId, group }: Draft['changes'][number]) => {
    if (inGroup && group !== inGroup) return false;
    return isFound(dataId) || isFound(group);
  };
  const found = here.filter(({ changes }) => changes.some(isWanted));
  return (
    <>
      <WaitingHere here={here} elsewhere={drafts.filter((draft) => draft.namespace !== namespace)} />
      {open && here.length > 0 && <DraftTable drafts={found} />}
    </>
  );
}

export function DraftList({ drafts, linked, folded }: { drafts: Draft[]; linked: string; folded: boolean }) {
  const shown = useRef(false);
  // A layout effect ends before the effects of the dialog do.
  useLayoutEffect(() => {
    shown.current = true;
    return () => {
      shown.current = false;
    };
  }, []);
  useEffect(() => {
    if (linked) openDialog(<LinkedReview key={linked} id={linked} pageShown={shown} />);
  }, [linked]);
  if (drafts.length === 0) return null;
  return folded ? <Folded drafts={drafts} /> : <DraftTable drafts={drafts} />;
}
