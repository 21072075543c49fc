/** Texts about merging two edits. The first script does not carry them. */
export default {
  'Merge with revision {n}': '与版本 {n} 合并',
  'You and {user} changed different lines, so both changes are kept.':
    '您和 {user} 修改了不同的行，双方的修改都会保留。',
  'Places that you and {user} both changed: {n}. Choose what to keep there. All other changes are kept.':
    '您和 {user} 都修改了 {n} 处，请逐一选择保留哪一方。其余修改都会保留。',
  'The text that you began with is not known, so each difference needs a choice.':
    '无法得知您编辑前的文本，因此每处差异都需要选择。',
  'Overlap {n} of {total}': '第 {n} 处重叠（共 {total} 处）',
  'Theirs: revision {n}, by {user}': '对方：版本 {n}，{user}',
  'Keep theirs': '保留对方的',
  'Keep mine': '保留我的',
  'Keep both': '两者都保留',
  'For all that are open:': '其余全部：',
  'Show more overlaps': '显示更多重叠',
  'Merged text': '合并后的文本',
  'Use the merged text': '使用合并后的文本',
  'This publishes nothing yet.': '此操作还不会发布任何内容。',
  'Nothing is left to merge with. Close this dialog, and review your text again.':
    '已没有需要合并的修改。请关闭此对话框，重新对比您的文本。',
};
