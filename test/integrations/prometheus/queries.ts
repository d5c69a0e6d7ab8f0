// PromQL queries, each with what it becomes when the matcher c="x" is added.
export const narrowedQueries: readonly (readonly [string, string])[] = [
  ["up", 'up{c="x"}'],
  ["up{}", 'up{c="x"}'],
  ['up {job="a}b",}', 'up {c="x",job="a}b",}'],
  ['{__name__="up"}', '{c="x",__name__="up"}'],
  ["up{c='y'}", "up{c=\"x\",c='y'}"],
  ["job:up:sum offset 5m", 'job:up:sum{c="x"} offset 5m'],
  ["sum by (job) (rate(a_total[5m] offset -1h))", 'sum by (job) (rate(a_total{c="x"}[5m] offset -1h))'],
  ["SUM(a) WITHOUT (pod) OR b", 'SUM(a{c="x"}) WITHOUT (pod) OR b{c="x"}'],
  ["a * on (pod) group_left (node) b", 'a{c="x"} * on (pod) group_left (node) b{c="x"}'],
  ["a / ignoring(le) group_right b", 'a{c="x"} / ignoring(le) group_right b{c="x"}'],
  ["a > bool 1e3 unless b != Inf and c < 0x1F", 'a{c="x"} > bool 1e3 unless b{c="x"} != Inf and c{c="x"} < 0x1F'],
  ["max_over_time((a - b)[1h:5m] @ end())", 'max_over_time((a{c="x"} - b{c="x"})[1h:5m] @ end())'],
  ['label_replace(a, "b", "{$1}", "c", `#(.*)`)', 'label_replace(a{c="x"}, "b", "{$1}", "c", `#(.*)`)'],
  ["topk(3, a) # b's\n+ order_count", 'topk(3, a{c="x"}) \n+ order_count{c="x"}'],
  ["time() - vector(1)", "time() - vector(1)"],
];
