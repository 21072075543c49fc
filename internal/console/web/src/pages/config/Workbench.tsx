import { Box, Button, Grid, Group, Stack } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useEffect, useMemo, useState } from 'react';
import { Link } from 'wouter';
import type { ConfigKey, ConfigState } from '../../api/configs';
import { configLink } from '../../app/location';
import { useLeaveGuard } from '../../app/unsaved';
import { ChangeButton } from '../../change/ChangeButton';
import { closeDialog, openDialog } from '../../change/ChangeDialog';
import { Diff } from '../../editor/Diff';
import { Editor } from '../../editor/Editor';
import { endNames, Layout } from '../../editor/lines';
import { useSecrets } from '../../editor/secrets';
import { SecretsButton } from '../../editor/SecretsButton';
import { t } from '../../i18n';
import { formatBytes } from '../../i18n/format';
import type { Warning } from '../../plan/steps';
import { positioned } from '../../plan/words';
import { Panel } from '../../ui/layout';
import { Notice, Status } from '../../ui/status';
import { Ago, Hint, UserText } from '../../ui/text';
import { AttributesPanel } from './AttributesPanel';
import { RollbackDialog } from './dialogs';
import { ConflictNotice } from './conflict';
import { changedAttributes, conflictOf, handedOver, useEdits, type Edit, type Edits } from './edits';
import { PublishDialog, type Entered, type Outcome } from './PublishDialog';
import { authorOf, isEncrypted, revisionLabel, typeOfName } from './words';

interface Props {
  name: ConfigKey;
  gray: string;
  state: ConfigState;
  /** The caller may publish or draft. */
  changeable: boolean;
  writable: boolean;
}

/** The editor of one content, formal or gray. Without an edit it follows what others publish. */
export function Workbench(props: Props) {
  const { name, gray, state, changeable, writable } = props;
  const { live, summary } = state;
  const { editing, aside = [], stored, update } = useEdits(name, gray);
  const [fault, setFault] = useState<Warning>();
  const [revealed, setRevealed] = useState(false);
  const formal = gray ? (summary?.formal?.revision ?? 0) : undefined;
  const published: Edit = { base: live?.version.revision ?? 0, formal, content: live?.content ?? '', attributes: {} };
  const differs = ({ content, attributes }: Edit) =>
    content !== published.content || changedAttributes(attributes, live?.version).length > 0;
  const mine = editing ?? published;
  const dirty = differs(mine);
  const pending = dirty || mine.audience !== undefined;
  const readOnly = !changeable || isEncrypted(name.dataId) || (gray !== '' && !live && !pending);
  const [typed] = useDebouncedValue(mine.content, 250);
  const secrets = useSecrets(dirty ? typed : mine.content, [name.group], true);
  const hasSecrets = secrets?.spans.some((spans) => spans.length > 0);
  useLeaveGuard(dirty);

  const change = (edits: Edits) => {
    setFault(undefined);
    update(() => edits);
  };
  const edit = (part: Partial<Edit>) => {
    const next = { ...(dirty ? mine : published), audience: mine.audience, draft: mine.draft, ...part };
    // While a gray draft is corrected, its text may equal the published one for a moment.
    change({ editing: differs(next) || next.audience ? next : undefined });
  };
  const setAside = (kept: Edit) => change({ editing: undefined, aside: dirty ? [kept, ...aside] : aside });
  const resume = (earlier: Edit, others: Edit[]) =>
    change({ editing: { formal, ...earlier }, aside: dirty ? [mine, ...others] : others });
  const arriving = handedOver.use();
  useEffect(() => {
    if (arriving?.link !== configLink(name, gray)) return;
    handedOver.set(undefined);
    const others = aside.filter(({ content }) => content !== arriving.edit.content);
    resume(arriving.edit, others);
  });
  const lastAudience = state.history.find((version) => !version.deleted && version.gray?.name === gray)?.gray;
  const conflict = dirty ? conflictOf(mine, summary, gray) : undefined;
  /** The text from before stays on the page if the merge has given up some of it. */
  const keepMerged = (before: Edit, merged: Edit, complete: boolean) => {
    setFault(undefined);
    update((now) => ({ editing: merged, aside: complete ? now.aside : [before, ...(now.aside ?? [])] }));
  };
  const onMerged = (merged: Edit, complete: boolean) => {
    keepMerged(mine, merged, complete);
    closeDialog();
  };
  const review = (sent: Edit, entered?: Entered) =>
    openDialog(
      <PublishDialog
        name={name}
        gray={gray}
        audience={sent.audience ?? lastAudience}
        mine={sent}
        entered={entered}
        onFault={setFault}
        onMerged={(merged, complete, typed) => {
          keepMerged(sent, merged, complete);
          review(merged, typed);
        }}
        onDone={(outcome) => {
          setFault(undefined);
          update((now) => afterward(now, sent, outcome));
        }}
      />,
    );
  const actions = (
    <>
      {pending && <Status tone="warn">{t('not published')}</Status>}
      {hasSecrets && <SecretsButton size="xs" revealed={revealed} onChange={setRevealed} />}
      {gray && (
        <Button component={Link} href={configLink(name)} size="xs" variant="default">
          {t('Formal content')}
        </Button>
      )}
      {pending && (
        <Button size="xs" variant="default" onClick={() => setAside(mine)}>
          {t('Discard')}
        </Button>
      )}
      {!readOnly && (
        <Button size="xs" aria-haspopup="dialog" disabled={!dirty} onClick={() => review(mine)}>
          {writable ? t('Review and publish') : t('Review and draft')}
        </Button>
      )}
    </>
  );
  const type = mine.attributes.type ?? summary?.formal?.type ?? 'text';
  return (
    <>
      <Condition {...props} />
      {conflict && <ConflictNotice conflict={conflict} merge={readOnly ? undefined : { name, gray, mine, onMerged }} />}
      {!stored && <Notice tone="warn">{t('The browser has no room for this text: a reload would lose it.')}</Notice>}
      {secrets?.failed && !revealed && (
        <Notice tone="warn">{t('The node could not search this text for secrets, so all of it is masked.')}</Notice>
      )}
      {fault && (
        <Notice tone={fault.stops ? 'bad' : 'warn'}>
          <UserText text={positioned(fault)} max={600} />
        </Notice>
      )}
      <Grid>
        <Grid.Col span={{ base: 12, lg: 9 }} miw={0}>
          <Panel title={gray ? t('Gray content {name}', { name: gray }) : t('Content')} actions={actions}>
            <Editor
              label={t('Content')}
              text={mine.content}
              secrets={secrets}
              type={type === 'text' ? typeOfName(name.dataId) : type}
              readOnly={readOnly}
              revealed={revealed}
              fault={fault}
              onChange={(content) => edit({ content })}
            />
            <Facts live={live} text={mine.content} editable={!readOnly} />
          </Panel>
        </Grid.Col>
        <Grid.Col span={{ base: 12, lg: 3 }}>
          <AttributesPanel
            dataId={name.dataId}
            values={{ type: typeOfName(name.dataId), ...summary?.formal, ...mine.attributes }}
            readOnly={readOnly || gray !== ''}
            onChange={(attribute) => edit({ attributes: { ...mine.attributes, ...attribute } })}
          />
        </Grid.Col>
      </Grid>
      {aside.map((earlier, i) => {
        if (!differs(earlier)) return null;
        const others = aside.toSpliced(i, 1);
        return (
          <EarlierText
            key={aside.length - i}
            group={name.group}
            mine={earlier}
            live={live}
            onResume={() => resume(earlier, others)}
            onForget={() => update(() => ({ aside: others }))}
          />
        );
      })}
    </>
  );
}

const sameText = (a: Edit, b: Edit) =>
  a.content === b.content && JSON.stringify(a.attributes) === JSON.stringify(b.attributes);

/** The edits once one of them has been published or drafted. What was typed since it was sent stays. */
function afterward({ editing, aside = [] }: Edits, sent: Edit, { drafted, rest, revision }: Outcome): Edits {
  const typedOn = editing && !sameText(editing, sent);
  if (typedOn) return { editing: { ...editing, base: revision ?? editing.base, draft: drafted?.draft } };
  if (drafted) return { editing: undefined, aside: [drafted, ...aside] };
  return { editing: rest };
}

interface EarlierProps extends Pick<ConfigState, 'live'> {
  group: string;
  mine: Edit;
  onResume: () => void;
  onForget: () => void;
}

function EarlierText({ group, mine, live, onResume, onForget }: EarlierProps) {
  const actions = (
    <>
      <Button size="xs" variant="default" onClick={onResume}>
        {t('Back into the editor')}
      </Button>
      <Button size="xs" variant="default" onClick={onForget}>
        {t('Forget')}
      </Button>
    </>
  );
  return (
    <Panel title={t('Your earlier text')} actions={actions}>
      <Stack p="sm">
        <Diff
          groups={[group]}
          before={live?.content ?? ''}
          after={mine.content}
          beforeLabel={revisionLabel(live?.version)}
          afterLabel={t('Your text')}
        />
      </Stack>
    </Panel>
  );
}

/** Says why there is no content, or why it cannot be edited. */
function Condition({ name, gray, state: { live, summary }, changeable }: Props) {
  const deleted = summary && !summary.formal && !summary.grays;
  const absence = () => {
    if (deleted) return t('This configuration is deleted. Its history is kept.');
    if (gray) return t('This gray release has ended, or never began.');
    return summary ? t('This configuration has only gray contents.') : t('This configuration does not exist yet.');
  };
  return (
    <>
      {!live && (
        <Notice tone="plain">
          <Group>
            {absence()}
            {deleted && changeable && (
              <ChangeButton label={t('Restore')}>
                <RollbackDialog name={name} />
              </ChangeButton>
            )}
          </Group>
        </Notice>
      )}
      {!changeable && <Notice tone="plain">{t('Read-only: your account may not change this configuration.')}</Notice>}
      {isEncrypted(name.dataId) && (
        <Notice tone="plain">
          {t('Read-only: a plug-in of the Nacos client encrypts cipher- configurations. Publish from such a client.')}
        </Notice>
      )}
    </>
  );
}

/** The published version, and what the editor does not show of a text. */
function Facts({ live, text, editable }: Pick<ConfigState, 'live'> & { text: string; editable: boolean }) {
  const spelling = useMemo(() => {
    const { mark, kinds } = new Layout(text);
    const size = formatBytes(new TextEncoder().encode(text).length);
    return [size, mark ? 'UTF-8 BOM' : 'UTF-8', kinds.map((end) => endNames[end]).join(' + ')];
  }, [text]);
  return (
    <Group justify="space-between" px="md" py={5} gap="xs" style={{ borderTop: '1px solid var(--line)' }}>
      <Hint>
        {live && (
          <>
            {revisionLabel(live.version)} · {authorOf(live.version)} · <Ago time={live.version.time} />
          </>
        )}
      </Hint>
      {editable && (
        <Box visibleFrom="sm">
          <Hint>{t('Tab indents. Esc, then Tab leaves the editor.')}</Hint>
        </Box>
      )}
      <Hint>{spelling.filter(Boolean).join(' · ')}</Hint>
    </Group>
  );
}
