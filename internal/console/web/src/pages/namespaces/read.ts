import { findNow } from '../../api/present';

export const readNamespace = (namespace: string) => findNow('/namespaces', ({ id }) => id === namespace);
