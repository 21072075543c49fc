// The fields of a cluster's health check.
import { NativeSelect, TextInput } from '@mantine/core';
import type { Schemas } from '../../api/client';
import type { useFields } from '../../change/fields';
import { rangeError } from '../../change/RangeField';
import { t } from '../../i18n';

/** A checker as texts. The API never returns headers and password, and keeps them when they are absent. */
export function toFields({ type, port, path = '', expectedCode, user = '', command = '' }: Schemas['Checker']) {
  return {
    type,
    port: String(port ?? ''),
    path,
    code: String(expectedCode ?? ''),
    headers: '',
    user,
    password: '',
    command,
  };
}

export function toChecker({ type, port, path, code, headers, user, password, command }: ReturnType<typeof toFields>) {
  return {
    type,
    port: Number(port),
    ...(type === 'HTTP' && { path, expectedCode: Number(code), headers: headers || undefined }),
    ...(type === 'MYSQL' && { user, command, password: password || undefined }),
  };
}

export const checkerValues = ({ type, port, path, expectedCode, user, command }: Schemas['Checker']) => ({
  [t('Protocol')]: type,
  [t('Port')]: port || undefined,
  [t('Path')]: path || undefined,
  [t('Expected status')]: type === 'HTTP' ? expectedCode || 200 : undefined,
  [t('User')]: user || undefined,
  [t('Command')]: command || undefined,
});

export const sameChecker = (a: Schemas['Checker'], b: Schemas['Checker']) =>
  JSON.stringify(checkerValues(a)) === JSON.stringify(checkerValues(b));

type Form = ReturnType<typeof useFields<ReturnType<typeof toFields>>>;

const portError = ({ type, port }: Form[0]) => type !== 'NONE' && rangeError(port, 65_535);
const codeError = ({ type, code }: Form[0]) => type === 'HTTP' && rangeError(code, 999);

export const isInvalid = (fields: Form[0]) => Boolean(portError(fields) || codeError(fields));

export function CheckerFields({
  fields,
  bind,
  portLabel = t('Port'),
}: {
  fields: Form[0];
  bind: Form[1];
  portLabel?: string;
}) {
  return (
    <>
      <NativeSelect label={t('Protocol')} data={['TCP', 'HTTP', 'MYSQL', 'NONE']} {...bind('type')} />
      {fields.type !== 'NONE' && (
        <TextInput
          label={portLabel}
          inputMode="numeric"
          error={portError(fields)}
          placeholder={t('That of the instance')}
          {...bind('port')}
        />
      )}
      {fields.type === 'HTTP' && (
        <>
          <TextInput label={t('Path')} {...bind('path')} />
          <TextInput
            label={t('Expected status')}
            inputMode="numeric"
            error={codeError(fields)}
            placeholder="200"
            {...bind('code')}
          />
          <TextInput label={t('Headers')} description="a:1|b:2" placeholder={t('Unchanged')} {...bind('headers')} />
        </>
      )}
      {fields.type === 'MYSQL' && (
        <>
          <TextInput label={t('User')} {...bind('user')} />
          <TextInput
            label={t('Password')}
            type="password"
            autoComplete="new-password"
            placeholder={t('Unchanged')}
            {...bind('password')}
          />
          <TextInput label={t('Command')} {...bind('command')} />
        </>
      )}
    </>
  );
}
