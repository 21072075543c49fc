import { translator } from '../../i18n';
import zh from '../../i18n/zh/applications';

export const t = translator(zh);
