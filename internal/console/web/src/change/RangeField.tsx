import { Box, Stack, TextInput } from '@mantine/core';
import { t } from '../i18n';
import { useScript } from '../ui/OnDemand';

export const inRange = (text: string, max: number) => text.trim() !== '' && Number(text) >= 0 && Number(text) <= max;

interface Props {
  label: string;
  max: number;
  sliderMax?: number;
  value: string;
  onChange: (text: string) => void;
}

/** A number from 0 to max, typed or dragged. A wrong one is shown as an error, never corrected silently. */
export function RangeField({ label, max, sliderMax = max, value, onChange }: Props) {
  const error = !inRange(value, max) && t('“{value}” is not a number from 0 to {max}.', { value, max });
  // The number can be typed without it, so its absence is no error.
  const Slider = useScript('slider', () => import('./slider')).data?.Slider;
  return (
    <Stack gap="xs">
      <TextInput
        label={label}
        inputMode="decimal"
        maxLength={24}
        error={error}
        value={value}
        onChange={(event) => onChange(event.target.value)}
      />
      <Box h={12}>
        {Slider && (
          <Slider
            size="sm"
            thumbSize={18}
            thumbLabel={label}
            label={null}
            max={sliderMax}
            step={sliderMax > 1 ? 0.1 : 0.01}
            value={Number(value) || 0}
            onChange={(dragged) => onChange(String(dragged))}
          />
        )}
      </Box>
    </Stack>
  );
}

/** The error of a field for a whole number. A blank field has none. */
export function rangeError(text: string, max: number) {
  const value = text.trim();
  const wrong = !/^\d*$/.test(value) || Number(value) > max;
  return wrong && t('“{value}” is not a whole number from 0 to {max}.', { value, max });
}
