// Repeats a step until other work has ended.

export async function repeatDuring<T>(work: Promise<T>, step: () => Promise<unknown>): Promise<T> {
  let isOver = false;
  void Promise.allSettled([work]).then(() => {
    isOver = true;
  });
  while (!isOver) await step();
  return work;
}
