import { translator } from '../../i18n';
import zh from '../../i18n/zh/access';

export const t = translator(zh);
