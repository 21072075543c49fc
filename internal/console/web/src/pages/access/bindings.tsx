import type { Schemas } from '../../api/client';
import { ConfirmButton } from '../../change/ChangeButton';
import type { Column } from '../../ui/DataTable';
import { Captioned } from '../../ui/text';
import { isBound } from './basis';
import { lossOfAccess, reportKept, revoke } from './revoke';
import { t } from './words';

/** One way in which a role is held. Only a bound one can be revoked here. */
interface Binding {
  role: string;
  holder: string;
  by: 'binding' | 'mapping' | 'membership';
  /** The user would keep the role without the binding. */
  alsoGrouped?: boolean;
}

export const bindingsOf = ({ name: role, users, groups = [], groupUsers = [] }: Schemas['Role']): Binding[] => [
  ...groups.map((holder): Binding => ({ role, holder, by: 'mapping' })),
  ...users.map((holder): Binding => ({ role, holder, by: 'binding', alsoGrouped: groupUsers.includes(holder) })),
  ...groupUsers.map((holder): Binding => ({ role, holder, by: 'membership' })),
];

const captions = { mapping: 'A group, mapped in the settings', membership: 'Through a group' } as const;

export const bindingColumns: Column<Binding>[] = [
  { title: 'Role', cell: ({ role }) => <Captioned text={role} /> },
  {
    title: 'User',
    cell: ({ holder, by }) => <Captioned text={holder} caption={by === 'binding' ? undefined : t(captions[by])} />,
  },
  {
    title: 'Actions',
    width: 240,
    cell: ({ role, holder: user, by, alsoGrouped }) =>
      by === 'binding' && (
        <ConfirmButton
          name="revoke-role"
          action={t('Revoke')}
          subject={`${user}: ${role}`}
          effect={alsoGrouped ? t('A group also gives this role, so the user keeps it.') : lossOfAccess()}
          danger
          isStored={async () => !(await isBound(role, user)) && ((alsoGrouped && reportKept('kept')) || true)}
          apply={(reason) => revoke(role, user, reason)}
          report={reportKept}
        />
      ),
  },
];
