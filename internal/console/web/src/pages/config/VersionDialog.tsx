import { Box, Modal, Stack } from '@mantine/core';
import { readHistory, readRevision, useSnapshot, type ConfigKey, type Version } from '../../api/configs';
import { closeDialog } from '../../change/ChangeDialog';
import { t } from '../../i18n';
import { formatTime } from '../../i18n/format';
import { Place } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { Comparison } from './Comparison';
import { lastDifferent } from './versions';
import { authorOf, describeVersion, revisionLabel } from './words';

/** A version against the last content that differs. Without one, it shows the whole content. */
export function VersionDialog({ name, version }: { name: ConfigKey; version: Version }) {
  const read = (of?: Version) => (of && !of.deleted ? readRevision(name, of.revision) : undefined);
  const snapshot = useSnapshot(['version', name, version.revision], async () =>
    Promise.all([read(lastDifferent(await readHistory(name), version)), read(version)]),
  );
  const title = (
    <>
      <b>
        <UserText text={name.dataId} max={200} /> · {revisionLabel(version)}
      </b>
      <Box c="dimmed" fz="sm" mt={4}>
        <Place of={name} />
      </Box>
    </>
  );
  const facts = [describeVersion(version), authorOf(version), formatTime(version.time), version.reason];
  return (
    <Modal opened onClose={closeDialog} title={title} size={960} closeButtonProps={{ 'aria-label': t('Close') }}>
      <Stack>
        <UserText text={facts.filter(Boolean).join(' · ')} max={2 * maxName} />
        <Loaded query={snapshot}>
          {([older, newer]) => <Comparison group={name.group} before={older} after={newer} />}
        </Loaded>
        {version.repeats && (
          <Hint>{t('This version repeats the one before. It is compared with the last that differs.')}</Hint>
        )}
      </Stack>
    </Modal>
  );
}
