import 'uplot/dist/uPlot.min.css';
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import uPlot from 'uplot';
import { formatClock } from './format';

const HEIGHT = 170;
const SPAN_SECONDS_MIN = 30;

// A canvas does not follow the theme, so these are legible on both backgrounds.
const COLORS = ['#3b82f6', '#d97706', '#0d9488', '#a855f7', '#e11d48'];
const AXIS = { stroke: '#7b8596', font: '11px system-ui, sans-serif', ticks: { show: false } };
const GRID = { stroke: '#7b859626', width: 1 };

const STEPS = {
  decimal: Array.from({ length: 16 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat(),
  binary: Array.from({ length: 50 }, (_, power) => 2 ** power),
};

interface ChartProps {
  label: string;
  samples: { time: number }[];
  /** By name, one value for each sample. */
  series: Record<string, (number | null)[]>;
  /** Writes a value with its unit. */
  format: (value: number) => string;
  /** `binary` for bytes. */
  steps?: keyof typeof STEPS;
}

/** Values over time, from zero. The legend shows those at the pointer, or the latest. */
export function Chart({ label, samples, series, format, steps = 'decimal' }: ChartProps) {
  const container = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<uPlot>();
  const [pointer, setPointer] = useState<number | null>();
  const count = Object.keys(series).length;
  const formatTick = useEffectEvent(format);

  useEffect(() => {
    const element = container.current;
    if (!element) {
      return;
    }
    const created = new uPlot(
      {
        width: element.clientWidth,
        height: HEIGHT,
        legend: { show: false },
        cursor: { y: false, drag: { x: false } },
        scales: {
          x: { range: ({ data: [times] }) => timeRange(times[0], times[times.length - 1]) },
          y: { range: (_plot, _min, max) => [0, Math.max(2, 1.15 * max)] },
        },
        axes: [
          {
            ...AXIS,
            grid: { show: false },
            size: 26,
            space: 80,
            values: (_plot, ticks) => ticks.map((tick) => formatClock(1000 * tick)),
          },
          {
            ...AXIS,
            grid: GRID,
            size: 66,
            incrs: STEPS[steps],
            values: (_plot, ticks) => ticks.map((tick) => formatTick(tick)),
          },
        ],
        series: [
          {},
          ...Array.from({ length: count }, (_, i) => ({
            stroke: colorOf(i),
            fill: `${colorOf(i)}12`,
            width: 2,
            points: { size: 3 },
          })),
        ],
        hooks: { setCursor: [({ cursor }) => setPointer(cursor.idx)] },
      },
      [[], ...Array.from({ length: count }, () => [])],
      element,
    );
    const resizes = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    resizes.observe(element);
    setPlot(created);
    return () => {
      resizes.disconnect();
      created.destroy();
    };
  }, [count, steps]);

  useEffect(() => {
    if (plot?.series.length === count + 1) {
      plot.setData([samples.map(({ time }) => time / 1000), ...Object.values(series)]);
    }
  }, [plot, count, samples, series]);

  return (
    <figure className="chart" aria-label={label}>
      <div ref={container} />
      <figcaption className="row">
        {Object.entries(series).map(([name, values], i) => {
          const value = values.at(pointer ?? -1);
          return (
            <span key={name}>
              <i style={{ background: colorOf(i) }} /> {name}{' '}
              <strong>{typeof value === 'number' ? format(value) : '–'}</strong>
            </span>
          );
        })}
        {samples[0] && (
          <span>
            since <time dateTime={new Date(samples[0].time).toISOString()}>{formatClock(samples[0].time)}</time>
          </span>
        )}
      </figcaption>
    </figure>
  );
}

function colorOf(series: number) {
  return COLORS[series % COLORS.length];
}

function timeRange(first = Date.now() / 1000, last = first): [number, number] {
  return [Math.min(first, last - SPAN_SECONDS_MIN), last];
}
