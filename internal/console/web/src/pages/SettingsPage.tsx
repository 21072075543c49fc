import { NativeSelect, TextInput } from '@mantine/core';
import { api, withQuery, type Schemas } from '../api/client';
import { findNow } from '../api/present';
import { useApi } from '../api/queries';
import { useOffersAdministration } from '../api/session';
import { basisOf, type Condition } from '../change/basis';
import { ChangeButton } from '../change/ChangeButton';
import { ChangeDialog } from '../change/ChangeDialog';
import { useFields } from '../change/fields';
import { switchText } from '../i18n/sentences';
import type { Column } from '../ui/DataTable';
import { Page } from '../ui/layout';
import { ListPanel } from '../ui/ListPanel';
import { Status } from '../ui/status';
import { Captioned } from '../ui/text';
import { t } from './words';

type Setting = Schemas['Switch'];

export function SettingsPage() {
  const admin = useOffersAdministration();
  const switches = useApi('/switches');
  const columns: Column<Setting>[] = [
    { title: 'Name', cell: (row) => <Captioned text={row.name} caption={switchText(row)} /> },
    {
      title: 'Value',
      cell: (row) => (row.value === row.default ? row.value : <Status tone="warn">{row.value}</Status>),
    },
    { title: 'Default', cell: (row) => row.default },
    {
      title: 'Actions',
      width: 100,
      hidden: !admin,
      cell: (row) => (
        <ChangeButton administration label={t('Edit')}>
          <SwitchDialog {...row} />
        </ChangeButton>
      ),
    },
  ];
  return (
    <Page title={t('Settings')} subtitle={t('Switches apply to the whole cluster at once.')}>
      <ListPanel title={t('Switches')} query={switches} columns={columns} rowKey={({ name }) => name} />
    </Page>
  );
}

function SwitchDialog(setting: Setting) {
  const { name, type, value: before } = setting;
  const [fields, bind] = useFields({ value: before });
  const set = (value: string, reason: string, condition: Condition) =>
    api.PUT('/switch', { ...withQuery({ name, reason }), ...condition, body: { value } });
  const basis = basisOf({
    seen: setting,
    read: () => findNow('/switches', (other) => other.name === name),
    values: ({ value }) => ({ [t('Value')]: value }),
    tag: ({ tag }) => tag,
    isMine: (present) => present?.value === (type === 'boolean' ? fields.value : String(Number(fields.value))),
    restore: ({ value }, condition) => set(value, t('Undo'), condition),
  });
  return (
    <ChangeDialog
      name="switch"
      action={t('Save')}
      subject={name}
      effect={switchText(setting)}
      basis={basis}
      apply={(reason, condition) => set(fields.value, reason, condition)}
    >
      {type === 'boolean' ? (
        <NativeSelect label={t('Value')} data={['true', 'false']} data-autofocus {...bind('value')} />
      ) : (
        <TextInput label={t('Value')} type="number" required data-autofocus {...bind('value')} />
      )}
    </ChangeDialog>
  );
}
