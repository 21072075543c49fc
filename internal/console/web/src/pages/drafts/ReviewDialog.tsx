import { Anchor, Button, Modal, Stack } from '@mantine/core';
import { Link, useLocation } from 'wouter';
import { hasStatus } from '../../api/client';
import { useSnapshot } from '../../api/configs';
import { refresh } from '../../api/queries';
import { useCaller } from '../../api/session';
import { configLink, link, useParam } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { ChangeDialog, closeDialog, openDialog } from '../../change/ChangeDialog';
import { revealControls } from '../../i18n/format';
import { PlanDialog } from '../../plan/PlanDialog';
import type { Step } from '../../plan/steps';
import { Facts } from '../../ui/layout';
import { Place } from '../../ui/registry';
import { Loading, Notice, Status } from '../../ui/status';
import { Ago, maxName, UserText } from '../../ui/text';
import { handedOver } from '../config/edits';
import { audienceOf, authorOf, isEncrypted, typeOfName } from '../config/words';
import { editOf } from './resume';
import { discard, hasEnded, planOf, readDecided, readReview, type Draft, type Review } from './review';
import { goneText, refusals, summaryOf, t } from './words';

export const DraftStatus = ({ stale }: Draft) => (
  <Status tone={stale ? 'bad' : 'warn'}>{stale ? t('stale') : t('awaits approval')}</Status>
);

/** Shows a draft as the plan of its approval, also to those who may not approve it. */
export function ReviewDialog({ id }: { id: number }) {
  const [here, navigate] = useLocation();
  const label = useNamespaceLabel();
  const { user } = useCaller();
  const { data: review, error, isSuccess, isFetching, refetch } = useSnapshot(['draft', id], () => readReview(id));
  if (hasStatus(error, 404)) return <GoneDialog id={id} />;

  const name = t('Draft {id}', { id });
  const only = review?.changes.length === 1 ? review.changes[0] : undefined;
  const blocked = !review?.approve.allowed;
  // The field is there from the start, so that it gets the focus.
  const onlyReads = review && blocked && !review.discard.allowed;
  const readAgain = async () => {
    const now = (await refetch()).data;
    return now && planOf(now, user);
  };
  const showRollout = () => only && here !== '/config' && navigate(configLink(only));
  return (
    <PlanDialog
      name="approve-draft"
      action={t('Approve and publish')}
      subject={name}
      title={review ? `${name} · ${revealControls(summaryOf(review))}` : name}
      place={only ? <Place of={only} /> : review && <UserText text={label(review.namespace)} max={maxName} />}
      list={!only}
      danger={review?.changes.some(({ action }) => action === 'delete')}
      blocked={blocked}
      withoutReason={onlyReads}
      planner={{ data: review && planOf(review, user), error, current: isSuccess && !isFetching, refetch: readAgain }}
      onStored={showRollout}
      alternative={(reason) => review && <Alternatives review={review} reason={reason} />}
    >
      {review && <About {...review} />}
    </PlanDialog>
  );
}

/** What can become of a draft besides its approval. */
function Alternatives({ review, reason }: { review: Review; reason: string }) {
  const [, navigate] = useLocation();
  const edit = editOf(review);
  const resume = () => {
    const change = review.changes[0]!;
    const editor = configLink(change, change.gray?.name);
    handedOver.set({ link: editor, edit: edit! });
    closeDialog();
    navigate(editor);
    void refresh();
  };
  const askToDiscard = () => openDialog(<DiscardDialog draft={review} typedReason={reason} />);
  return (
    <>
      {edit && (
        <Button variant="default" onClick={resume}>
          {t('Back into the editor')}
        </Button>
      )}
      {review.discard.allowed && (
        <Button variant="default" aria-haspopup="dialog" onClick={askToDiscard}>
          {t('Discard draft')}
        </Button>
      )}
    </>
  );
}

/** Whether the server checks the syntax of a new text. The formal content's type stands for the gray ones too. */
function isChecked({ dataId, gray }: Step, { old, newAttributes }: Review['texts'][number]) {
  const type = (gray && old ? old : newAttributes)?.type || 'text';
  const format = type === 'text' ? typeOfName(dataId) : type;
  return !isEncrypted(dataId) && ['yaml', 'json', 'xml', 'properties', 'toml'].includes(format);
}

function syntaxOf({ stale, steps, texts }: Review) {
  if (steps.some(({ warnings }) => warnings?.some(({ code, line }) => line || code === 'syntax' || code === 'type')))
    return <Status tone="warn">{t('see the warnings')}</Status>;
  const checked = steps.flatMap((step, i) => (texts[i]!.newText ? isChecked(step, texts[i]!) : []));
  const n = checked.filter((done) => !done).length;
  if (stale || checked.length === 0) return undefined;
  if (n === checked.length) return t('not checked');
  return n > 0 ? t('no findings, but {n} not checked', { n }) : t('no findings');
}

/** The server names a missing permission first, which would not help with a stale draft or one's own. */
function obstacleOf({ stale, own, approve }: Review) {
  if (stale) return 'stale';
  return own && approve.cause ? 'own-draft' : approve.cause;
}

/** Who wants the change and why, whom a gray content is for, and what keeps the caller from approving. */
function About(review: Review) {
  const { message } = review.approve;
  const cause = obstacleOf(review);
  return (
    <>
      <Facts
        facts={[
          [t('Author'), <UserText text={authorOf(review)} />],
          [t('Time'), <Ago time={review.time} />],
          [t('Status'), <DraftStatus {...review} />],
          [t('Syntax check'), syntaxOf(review)],
          [t('Author’s reason'), review.reason && <UserText text={review.reason} max={2 * maxName} />],
        ]}
      />
      {review.steps.map((step, i) => (
        <BeyondText key={i} {...step} {...review.texts[i]} />
      ))}
      {cause && (
        <Notice tone="warn">{cause in refusals ? t(refusals[cause]) : <UserText text={message} max={600} />}</Notice>
      )}
    </>
  );
}

/** What a step publishes that its diff does not show: the rule of a gray content, and the key that decrypts it. */
function BeyondText(step: Step & Review['texts'][number]) {
  const { dataId, action, gray, replaces, old, oldEncryptedDataKey, newEncryptedDataKey } = step;
  if (action === 'delete') return null;
  const rule = action !== 'promote' && gray?.rule && audienceOf(gray);
  const before = replaces?.gray && audienceOf(replaces.gray);
  return (
    <>
      {rule && (
        <UserText
          text={t('{dataId} goes only to these clients: {audience}', { dataId, audience: rule })}
          max={20_000}
        />
      )}
      {rule && before && before !== rule && (
        <UserText text={t('This replaces the present rule: {audience}', { audience: before })} max={20_000} />
      )}
      {old && oldEncryptedDataKey !== newEncryptedDataKey && (
        <Notice tone="warn">
          <UserText
            text={t(
              'The encrypted data key of {dataId} changes. With a wrong one, clients cannot decrypt the content.',
              { dataId },
            )}
            max={600}
          />
        </Notice>
      )}
    </>
  );
}

function DiscardDialog({ draft, typedReason }: { draft: Draft; typedReason: string }) {
  const name = t('Draft {id}', { id: draft.id });
  const { user } = useCaller();
  return (
    <ChangeDialog
      name="discard-draft"
      danger
      action={t('Discard draft')}
      subject={name}
      title={t('Discard draft {id}', { id: draft.id })}
      place={<UserText text={summaryOf(draft)} max={maxName} />}
      effect={t(
        'The draft and its texts are removed for good. No configuration changes. Its author and the webhooks for discarded drafts get the reason.',
      )}
      typedReason={typedReason}
      apply={(reason) => discard(draft.id, reason)}
      isStored={() => hasEnded(draft.id, 'discarded', user)}
    />
  );
}

function GoneDialog({ id }: { id: number }) {
  const [namespace] = useParam('namespace');
  const history = link('/changes', { namespace, in: namespace, kind: 'config', period: 'all' });
  const { data, isPending } = useSnapshot(['decided', id], async () => (await readDecided(id)) ?? null);
  return (
    <Modal
      opened
      onClose={closeDialog}
      title={<b>{t('Draft {id}', { id })}</b>}
      size={520}
      closeButtonProps={{ 'aria-label': t('Close') }}
    >
      <Stack>
        {data && <UserText text={summaryOf(data)} max={maxName} />}
        {isPending ? (
          <Loading />
        ) : (
          <Notice tone="plain">
            <UserText text={goneText(id, data ?? undefined)} max={1400} />
          </Notice>
        )}
        {data?.decision?.successor && (
          <Anchor
            component="button"
            ta="start"
            onClick={() => openDialog(<ReviewDialog id={data.decision!.successor!} />)}
          >
            {t('Draft {id}', { id: data.decision.successor })}
          </Anchor>
        )}
        <Anchor component={Link} href={history}>
          {t('Changes of configurations')}
        </Anchor>
      </Stack>
    </Modal>
  );
}
