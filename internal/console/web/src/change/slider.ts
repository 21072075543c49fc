// A script of its own, which the first page does not carry.
export { Slider } from '@mantine/core';
