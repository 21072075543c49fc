/** Every page behind the login, by name, showing the given instance where it shows one. */
export function pagesOf({ service, ip }) {
  const plain = ['clients', 'namespaces', 'nodes', 'access', 'audit', 'settings', 'services'];
  return Object.entries({
    ...Object.fromEntries(plain.map((name) => [name, `/${name}`])),
    overview: '/',
    explain: `/explain?${new URLSearchParams({ service, ip })}`,
    service: `/service?${new URLSearchParams({ service })}`,
  });
}

export const phone = { width: 375, height: 760 };
