import { Box, useComputedColorScheme } from '@mantine/core';
import { useElementSize, useMergedRef } from '@mantine/hooks';
import { useEffect, useRef } from 'react';
import type uPlot from 'uplot';
import { serverNow, type Schemas } from '../../api/client';
import { OnDemand } from '../../ui/OnDemand';
import { t } from '../words';

type Minute = Schemas['Minute'];

const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);

/** The last hour, with zeros for the minutes in which nothing happened. */
function toSeries(minutes: Minute[]): [number[], number[], number[]] {
  const byStart = new Map(minutes.map(({ start, counts }) => [Date.parse(start) / 1000, counts]));
  const last = Math.floor(serverNow() / 60_000);
  const times = Array.from({ length: 60 }, (_, i) => (last - 59 + i) * 60);
  const counts = times.map((time) => byStart.get(time) ?? {});
  return [
    times,
    counts.map((c) => sum(Object.values(c))),
    counts.map((c) => (c.unhealthy ?? 0) + (c.evicted ?? 0) + (c.disconnected ?? 0)),
  ];
}

const clock = (seconds: number | null) =>
  seconds ? new Date(seconds * 1000).toTimeString().slice(0, 5) : t('last hour');

function chartOptions(Plot: typeof uPlot, width: number, dark: boolean): uPlot.Options {
  const axis = { stroke: dark ? '#a0a9bb' : '#586174', ticks: { show: false } };
  const bars = (label: string, fill: string): uPlot.Series => ({
    label,
    fill,
    width: 0,
    value: (chart, count, series) => count ?? sum(Array.from(chart.data[series] ?? [], Number)),
    paths: Plot.paths.bars?.({ size: [0.75] }),
    points: { show: false },
  });
  return {
    width,
    height: 175,
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: { range: (_, min, max) => [min - 60, max + 60] },
      y: { range: (_, _min, max) => [0, Math.max(4, max * 1.1)] },
    },
    axes: [
      { ...axis, size: 26, space: 70, grid: { show: false }, values: (_, times) => times.map(clock) },
      { ...axis, size: 56, grid: { stroke: '#8883', width: 1 } },
    ],
    series: [
      { label: t('Time'), value: (_, time) => clock(time) },
      bars(t('All events'), '#5c7cfa'),
      bars(t('Failures'), '#f76707'),
    ],
  };
}

export function ActivityChart({ minutes }: { minutes: Minute[] }) {
  return (
    <OnDemand name="uplot" load={() => import('uplot')}>
      {(script) => <Chart Plot={script.default} minutes={minutes} />}
    </OnDemand>
  );
}

function Chart({ Plot, minutes }: { Plot: typeof uPlot; minutes: Minute[] }) {
  const { ref: measure, width } = useElementSize<HTMLDivElement>();
  const box = useRef<HTMLDivElement>(null);
  const ref = useMergedRef(box, measure);
  const dark = useComputedColorScheme() === 'dark';
  const chart = useRef<uPlot>(null);
  const series = toSeries(minutes);
  useEffect(() => {
    if (!box.current || width === 0) return;
    chart.current = new Plot(chartOptions(Plot, width, dark), undefined, box.current);
    return () => chart.current?.destroy();
  }, [Plot, width, dark]);
  useEffect(() => chart.current?.setData(series));
  const label = t('Last hour: {n} events, {failures} failures', { n: sum(series[1]), failures: sum(series[2]) });
  return <Box ref={ref} m={8} mih={204} role="img" aria-label={label} />;
}
