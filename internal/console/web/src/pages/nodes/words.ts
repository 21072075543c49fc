import { translator } from '../../i18n';
import zh from '../../i18n/zh/nodes';

export const t = translator(zh);
