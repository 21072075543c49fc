import { translator } from '../../i18n';
import zh from '../../i18n/zh/overrides';

export const t = translator(zh);
