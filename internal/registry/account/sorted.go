package account

import "slices"

type ordered[T any] interface{ Compare(T) int }

// with is a copy of a sorted list with v in its place; a list that has it is returned as
// it is, and without is the reverse.
func with[T ordered[T]](list []T, v T) []T {
	i, found := slices.BinarySearchFunc(list, v, T.Compare)
	if found {
		return list
	}
	return slices.Insert(slices.Clone(list), i, v)
}

func without[T ordered[T]](list []T, v T) []T {
	i, found := slices.BinarySearchFunc(list, v, T.Compare)
	if !found {
		return list
	}
	return slices.Delete(slices.Clone(list), i, i+1)
}
