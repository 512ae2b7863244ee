// The one gate order of the mock: it is withdrawn, and R5 has not signed for that. A request is
// answered as in `duty.mjs`.

const by = { who: 'lin.guodong', name: '林国栋', at_ms: Date.now() };
const WITHDRAWN = {
  id: 'o1', number: '青水调〔2026〕1号', state: 'withdrawn', revision: 1, from: 'HQ', to: 'R5',
  is_open: true, is_unknown: false, is_undelivered: false, is_immediate: false,
  awaits_writing: false, awaits_withdrawal: true, kind: 'release', authority: '流域防汛指挥中心',
  object: '云岭水库', basis: '', instruction: '', copies: '', approval: '', execute_at_ms: by.at_ms,
  figures: { outflow: 150, level: null, gates_open: null, turbines: null },
  summary_zh: '出库流量 150 m³/s', summary_en: 'outflow 150 m³/s', station: null,
  needs_warning: false, warning_plan: null, replaces: null, replaced_number: '',
  drafted: by, reviewed: by, signed: by, signed_for: null, warned: null, reported: null,
  measured: [], signers: [], also_in_force: [], steps: [], trail: [],
};

export const orders = (sites) => ({
  answer({ path: [, id, what] }) {
    const isCutOff = sites.find((one) => one.id === WITHDRAWN.to)?.health !== 'ok';
    const order = { ...WITHDRAWN, is_withdrawal_cut_off: isCutOff };
    const list = { orders: [order], site: 'HQ', may_draft_for: [], older_ms: null };
    if (id === undefined) return { status: 200, value: list };
    return id === order.id && what === undefined ? { status: 200, value: order } : undefined;
  },
});
