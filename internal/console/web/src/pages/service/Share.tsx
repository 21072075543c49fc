import type { Schemas } from '../../api/client';
import { t } from '../../i18n';
import { formatShare } from '../../i18n/format';

export const whyNoShare = () => t('Dubbo ignores weights, so only a drain stops its calls.');

/** The part of the calls that an instance gets. Weights do not tell that of a Dubbo provider. */
export function Share({ share, ignoresWeight }: Pick<Schemas['Instance'], 'share' | 'ignoresWeight'>) {
  return ignoresWeight ? <span title={whyNoShare()}>–</span> : formatShare(share);
}
