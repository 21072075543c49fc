import { Anchor } from '@mantine/core';
import { useEffect, useEffectEvent, useLayoutEffect, useRef, type RefObject } from 'react';
import { Link } from 'wouter';
import { draftLink, useParam } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { openDialog } from '../../change/ChangeDialog';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Ago, Captioned, UserText } from '../../ui/text';
import { authorOf } from '../config/words';
import type { Draft } from './review';
import { DraftStatus, ReviewDialog } from './ReviewDialog';
import { summaryOf, t } from './words';

function Summary(draft: Draft) {
  return <Captioned text={summaryOf(draft)} caption={useNamespaceLabel()(draft.namespace)} />;
}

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
  { title: 'Change', brief: true, cell: (draft) => <Summary {...draft} /> },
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

export function DraftList({ drafts, linked }: { drafts: Draft[]; linked: string }) {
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
  return (
    drafts.length > 0 && (
      <Panel title={t('Drafts that wait for an approval')}>
        <DataTable rows={drafts} columns={columns} rowKey={({ id }) => String(id)} />
      </Panel>
    )
  );
}
