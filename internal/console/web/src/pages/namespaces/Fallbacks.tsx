import { Group, SimpleGrid, Stack, TextInput } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { readNow } from '../../api/present';
import { useOffersAdministration } from '../../api/session';
import { useParam } from '../../app/location';
import { basisOf } from '../../change/basis';
import { ChangeButton } from '../../change/ChangeButton';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { useStops } from '../../change/stops';
import { formatCount } from '../../i18n/format';
import { DataTable, type Column } from '../../ui/DataTable';
import { NamespaceSelect } from '../../ui/filters';
import { Panel } from '../../ui/layout';
import { Place } from '../../ui/registry';
import { ErrorNotice, Loading } from '../../ui/status';
import { UserText } from '../../ui/text';
import { Switches } from '../service/borrowed';
import { ConsumerProgress } from '../service/ConsumerProgress';
import { Incomplete } from '../service/consumers';
import { usePlan } from '../service/plans';
import { t } from './words';

type Rule = Schemas['Fallback'] & { namespace: string; group: string };

const scopeOf = ({ namespace, group }: Partial<Rule>) => [namespace, group].filter(Boolean).join('/');

export function Fallbacks({ namespaces }: { namespaces: Schemas['Namespace'][] }) {
  const admin = useOffersAdministration();
  const [namespace] = useParam('namespace');
  const rules = namespaces.flatMap(({ id, fallbacks = [] }) =>
    fallbacks.map((rule) => ({ namespace: id, group: '', ...rule })),
  );
  const columns: Column<Rule>[] = [
    { title: 'Scope', cell: (rule) => <Place of={rule} /> },
    { title: 'Sources', cell: ({ sources }) => <UserText text={sources.join(', ')} max={600} /> },
    { title: 'Services that use it', cell: ({ borrowing }) => formatCount(borrowing) },
    {
      title: 'Actions',
      width: 190,
      hidden: !admin,
      cell: (rule) => (
        <Group className="one-line" gap={6}>
          <ChangeButton administration label={t('Edit')}>
            <FallbackDialog {...rule} />
          </ChangeButton>
          <ChangeButton administration label={t('Remove')}>
            <FallbackDialog {...rule} remove />
          </ChangeButton>
        </Group>
      ),
    },
  ];
  const add = (
    <ChangeButton administration label={t('Set fallback')}>
      <FallbackDialog namespace={namespace} />
    </ChangeButton>
  );
  return (
    <Panel title={t('Fallbacks')} actions={admin && add}>
      <DataTable
        rows={rules}
        columns={columns}
        rowKey={scopeOf}
        empty={
          <>{t('No fallbacks. Set one to let a namespace fall back to another for the services that it lacks.')}</>
        }
      />
    </Panel>
  );
}

function FallbackDialog({ namespace = '', group = '', sources, remove = false }: Partial<Rule> & { remove?: boolean }) {
  const [{ typed, ...scope }, bind] = useFields({ namespace, group, typed: sources?.join(', ') ?? '' });
  const source = remove ? [] : typed.split(/[\s,，、]+/).filter(Boolean);
  const complete = remove || source.length > 0;
  const { plan, error, settled } = usePlan('/fallback/plan', { ...scope, source }, complete);
  const questions = plan?.unknown?.map((message) => ({ name: 'unknown-source', message })) ?? [];
  const stops = useStops(plan && { ...plan, questions: [...(plan.questions ?? []), ...questions] }, [scope, source]);
  const report = { progress: <ConsumerProgress services={[{ ...scope, source }]} /> };
  const basis = basisOf<{ present: string[]; sources?: string[]; tag?: number }>({
    key: scopeOf(scope),
    seen: sources ? { present: sources } : plan,
    read: () => readNow('/fallback/plan', { ...scope, source }),
    values: ({ present }) => ({ [t('Sources')]: present.join(', ') }),
    tag: ({ tag = 0 }) => tag,
    isMine: (now) => String(now?.present) === String(now?.sources) && report,
  });
  return (
    <ChangeDialog
      name={remove ? 'remove-fallback' : 'set-fallback'}
      action={t(remove ? 'Remove fallback' : 'Set fallback')}
      subject={scopeOf(scope)}
      effect={
        remove
          ? undefined
          : t(
              'While a service has no available instance, its consumers see and call those of the first source that has one.',
            )
      }
      danger={stops.needed}
      invalid={!complete || !settled || !plan || Boolean(error) || stops.missing}
      basis={settled && plan ? basis : undefined}
      apply={(reason, condition) => {
        const query = { ...withQuery({ ...scope, reason }), ...condition };
        return remove ? api.DELETE('/fallback', query) : api.PUT('/fallback', { ...query, body: { sources: source } });
      }}
      report={() => report}
    >
      {!sources && (
        <SimpleGrid cols={2}>
          <NamespaceSelect label={t('Namespace')} {...bind('namespace')} />
          <TextInput label={t('Group')} placeholder={t('All')} {...bind('group')} />
        </SimpleGrid>
      )}
      {!remove && (
        <TextInput
          label={t('Sources')}
          description={t('Namespace IDs in order, with commas. For one group, also ID/GROUP.')}
          required
          data-autofocus
          autoCapitalize="none"
          {...bind('typed')}
        />
      )}
      {complete && (error ? <ErrorNotice error={error} /> : !plan && <Loading />)}
      {complete && plan && (
        <Stack role="group" aria-label={t('Plan')} aria-busy={!settled} gap="xs" opacity={settled ? 1 : 0.6}>
          {plan.present.length > 0 && (
            <UserText text={t('Sources now: {names}', { names: plan.present.join(', ') })} max={600} />
          )}
          {plan.switchesTotal ? <Switches plan={plan} /> : t('Services that switch their list: {n}', { n: 0 })}
          <Incomplete reasons={plan.incomplete} />
          {stops.field}
        </Stack>
      )}
    </ChangeDialog>
  );
}
