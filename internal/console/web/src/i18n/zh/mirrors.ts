/** Texts about links and their mirrors. */
export default {
  Mirrors: '镜像',
  Link: '链路',
  'Last contact': '最近同步',
  'Kept until': '保留至',
  Cause: '原因',
  'Mirror {namespace} of link {link} is {state}.': '链路 {link} 的镜像 {namespace} {state}。',
  'Last contact: {time} ago.': '最近同步于 {time}前。',
  'Its instances may be gone, and it is emptied in {time}.': '其中的实例可能已不存在，镜像将在 {time}后清空。',
  'Read-only: link {link} copies namespace {source} of another cluster. Only drains are possible, and they affect only this site.':
    '只读：由链路 {link} 从另一集群的命名空间 {source} 复制而来。只能下线实例，且仅影响本站点。',
  'link {link}': '链路 {link}',
  'Links whose other cluster has not confirmed the change: {names}': '以下链路的对端集群尚未确认此变更：{names}',
  'This site no longer excludes the instance. It is available if its own cluster has enabled it.':
    '本站点不再下线该实例。若它在所属集群中已启用，则恢复可用。',
};
