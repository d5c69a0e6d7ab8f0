// The reasons not to blame a change for harm, in the words that follow "but" on its card.

/** These causes count for as long as the problem lasts, because pods in back-off recover later than what made them crash. */
export const otherCauses = {
  roseBefore: "they had begun to rise before the change",
  oldPodsErred: "the pods from before the change failed alike",
  moreLoad: "it also gets far more requests",
  neighbourErrs: "they also rose for another workload in its namespace",
  neighbourFails: "an unchanged workload in its namespace has begun to fail too",
  othersFail: "an unchanged workload in another namespace began to fail at the same time",
  oldPodsFail: "the pods of the earlier revision fail too",
  registry: "the registry does not answer",
  nodeLost: "pods were lost with their node",
  overload: "fewer pods would have more to do",
  seenEarlier: "something else may be the cause",
} as const;

/** The next check may resolve these doubts. */
export const openDoubts = {
  highBefore: "they were as high shortly before the change",
  hadItBefore: "pods had the same trouble before the change",
  wasDown: "no pod was ready before the change",
  morePods: "more pods are ready than before",
  othersWell: "its other new pods are well",
  oneNode: "only on one node",
  noNode: "pods wait for a node",
  neighboursUnread: "the other workloads in its namespace could not be compared",
  otherChange: "another change may be the cause",
  beganEarlier: "that began before this change",
  changesUnread: "not all other changes are known",
  beforeUnread: "its pods could not be read before the change",
} as const;

type ValueOf<T> = T[keyof T];
export type Doubt = ValueOf<typeof otherCauses> | ValueOf<typeof openDoubts>;

export const isOtherCause = (doubt: Doubt | null): boolean => Object.values(otherCauses).some((text) => text === doubt);
