// A binary min-heap of numbers in a plain array, whose lowest value is at index 0.

export function push(heap: number[], value: number): void {
  let at = heap.length;
  for (; at > 0 && heap[(at - 1) >> 1]! > value; at = (at - 1) >> 1) {
    heap[at] = heap[(at - 1) >> 1]!;
  }
  heap[at] = value;
}

/** Removes and returns the lowest value. The heap must not be empty. */
export function popLowest(heap: number[]): number {
  const lowest = heap[0]!;
  const last = heap.pop()!;
  let at = 0;
  for (let child = 1; child < heap.length; at = child, child = 2 * at + 1) {
    if (child + 1 < heap.length && heap[child + 1]! < heap[child]!) child++;
    if (heap[child]! >= last) break;
    heap[at] = heap[child]!;
  }
  if (heap.length > 0) heap[at] = last;
  return lowest;
}

/** How many values are below `limit`, counted up to `max`, in time proportional to the result. */
export function countBelow(heap: readonly number[], limit: number, max: number, at = 0): number {
  if (max === 0 || at >= heap.length || heap[at]! >= limit) return 0;
  const counted = 1 + countBelow(heap, limit, max - 1, 2 * at + 1);
  return counted + countBelow(heap, limit, max - counted, 2 * at + 2);
}
