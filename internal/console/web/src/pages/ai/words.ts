export const kindNames = { mcp: 'MCP server', agent: 'Agent' } as const;
