import { translator } from '../../i18n';
import zh from '../../i18n/zh/namespaces';

export const t = translator(zh);
